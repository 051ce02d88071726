@NullMarked
package io.millrace.metadata.controller;

import org.jspecify.annotations.NullMarked;
