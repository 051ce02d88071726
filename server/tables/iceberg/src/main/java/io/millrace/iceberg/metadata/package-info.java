/// The metadata files and manifests of tables, and their commits.
@NullMarked
package io.millrace.iceberg.metadata;

import org.jspecify.annotations.NullMarked;
