/** The form for the token, if operators sign in. */
import { html } from "./html.js";
import { keepToken } from "./node.js";

/** failure: the error of a request that needs a token, or a different token. */
export function SignIn({ failure }) {
  const onSubmit = (event) => {
    event.preventDefault();
    keepToken(new FormData(event.target).get("token"));
    // All pages load again with the token.
    location.reload();
  };
  return html`
    <form class="command" onSubmit=${onSubmit}>
      <h1>Sign in</h1>
      <p role="alert">${failure.message}</p>
      <label>Token <input name="token" type="password" autocomplete="off" required /></label>
      <button type="submit">Sign in</button>
    </form>
  `;
}
