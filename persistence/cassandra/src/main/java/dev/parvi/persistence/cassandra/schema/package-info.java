/**
 * Creates and migrates the tables ({@code CassandraSchema}), and checks the settings of the servers and the sizes of partitions. The numbered
 * scripts are resources of this package. Not for applications.
 */
@NullMarked
package dev.parvi.persistence.cassandra.schema;

import org.jspecify.annotations.NullMarked;
