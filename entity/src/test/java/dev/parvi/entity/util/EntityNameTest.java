package dev.parvi.entity.util;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EntityNameTest {
    @Test
    void an_id_keeps_its_slashes() {
        var name = new EntityName("file", "/a/b/");
        assertThat(name.text()).isEqualTo("file//a/b/").startsWith(EntityName.prefixOf("file"));
        assertThat(EntityName.parse(name.text())).isEqualTo(name);
    }

    @Test
    void a_text_without_a_slash_has_no_type() {
        assertThat(EntityName.parse("alice")).isEqualTo(new EntityName("", "alice"));
    }
}
