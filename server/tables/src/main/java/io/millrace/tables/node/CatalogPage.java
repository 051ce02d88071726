package io.millrace.tables.node;

import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.pages.UserPage;
import io.millrace.tables.work.TableServices;
import java.util.Optional;

/// Attaches the [Catalog] to the node's HTTP address. Engines show the message of a refusal only if
/// it is in Iceberg's format.
record CatalogPage(TableServices services) implements UserPage {
  @Override
  public HttpReply answer(HttpRequest request, Optional<Permissions> rights)
      throws InterruptedException {
    return new Catalog(services, rights).answer(request);
  }

  @Override
  public HttpError refusal(HttpError error) {
    String type =
        switch (error.status()) {
          case HttpReply.BAD_REQUEST -> "BadRequestException";
          case HttpReply.UNAUTHORIZED -> "NotAuthorizedException";
          case HttpReply.FORBIDDEN -> "ForbiddenException";
          case HttpReply.UNAVAILABLE -> "ServiceUnavailableException";
          default -> "RESTException";
        };
    return error.withBody(
        Catalog.errorJson(error.status(), type, String.valueOf(error.getMessage())));
  }
}
