package dev.parvi.testkit.drill;

import com.typesafe.config.Config;

/** The data folder, for a store that is also opened without the other settings of a node. */
record FolderSettings(String data) {
    static FolderSettings from(Config config) {
        return new FolderSettings(config.getString("parvi.node.data"));
    }
}
