"""HTTP clients for tests. They use no proxy, and leave no connection open after an error status."""

from urllib.error import HTTPError
from urllib.request import HTTPDefaultErrorHandler, HTTPErrorProcessor, ProxyHandler, build_opener


class CloseErrors(HTTPDefaultErrorHandler):
    """Closes an `HTTPError` before raising it, because a test that polls discards it."""

    def http_error_default(self, request, response, code, reason, headers):
        with HTTPError(request.full_url, code, reason, headers, response) as error:
            raise error


class AcceptErrors(HTTPErrorProcessor):
    """Returns a response whatever its status is."""

    def http_response(self, request, response):
        return response

    https_response = http_response


OPENER = build_opener(ProxyHandler({}), CloseErrors)
ANY_STATUS_OPENER = build_opener(ProxyHandler({}), AcceptErrors)
