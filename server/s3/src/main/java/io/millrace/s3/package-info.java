/// Object stores that speak S3. Start at [S3Store].
@NullMarked
package io.millrace.s3;

import org.jspecify.annotations.NullMarked;
