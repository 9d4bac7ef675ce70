"""The Health service: the standard gRPC health check, as used by load balancers.

Source: gRPC's health checking protocol, grpc/health/v1/health.proto.
"""

from enum import IntEnum

from learnetcd.etcd.wire.proto3 import STRING, Message, field
from learnetcd.util.fast_dataclass import fast_dataclass


class ServingStatus(IntEnum):
    """Whether a service is handling requests."""

    UNKNOWN = 0
    SERVING = 1
    NOT_SERVING = 2
    SERVICE_UNKNOWN = 3


@fast_dataclass(frozen=True, slots=True)
class HealthCheckRequest(Message):
    """Check a service's health, or the whole server's if the name is empty."""

    service: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class HealthCheckResponse(Message):
    """The result of the health check."""

    status: ServingStatus = field(1, ServingStatus)
