"""Rewrites the links from the manual to other files of the repository, which the site does not contain."""

import posixpath
import re

LINK = re.compile(r"\[([^\]]+)\]\((\.\./[^)]+)\)")


def on_page_markdown(markdown, page, config, **_):
    files = config.extra["files_url"].rstrip("/")
    folder = posixpath.dirname(page.file.src_uri)

    def rewrite(link):
        path = posixpath.normpath(posixpath.join("docs", folder, link[2]))
        if path.startswith("docs/"):
            return link[0]
        return f"[{link[1]}]({files}/{path})" if files else link[1]

    return LINK.sub(rewrite, markdown)
