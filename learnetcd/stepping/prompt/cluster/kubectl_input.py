"""The manifest that `kubectl replace` reads: a Deployment, as `kubectl get -o yaml` prints it.

Left out: other kinds, and the fields that a simulated object does not have.
"""

from learnetcd.errors import UserError
from learnetcd.stepping.prompt.cluster.api_calls import CommandError
from learnetcd.stepping.simulator.kubernetes.objects import API_VERSIONS, NAMESPACE, ApiObject
from learnetcd.stepping.simulator.language.kubernetes_commands import REPLICAS
from learnetcd.stepping.simulator.language.limits import NUMBER

KIND = "Deployment"


def parse_deployment(manifest: str, path: str) -> ApiObject:
    """Return the Deployment in the text of a file, or raise `CommandError`."""
    from learnetcd.util import yaml_files  # lazy: few runs need PyYAML

    try:
        body, *others = filter(None, yaml_files.documents(manifest))  # kubectl skips empty ones
        if others:
            raise UserError("a file with several documents is not simulated")
        metadata = body["metadata"]
        _require("kind", body["kind"], KIND)
        _require("apiVersion", body["apiVersion"], API_VERSIONS[KIND])
        _require("namespace", metadata.get("namespace", NAMESPACE), NAMESPACE)
        (container,) = body["spec"]["template"]["spec"]["containers"]
        name = metadata["name"].strip()
        replicas = REPLICAS.parse(_integer(body["spec"].get("replicas", 1)))
        image = container["image"].strip()
        version = NUMBER.parse(_integer(metadata.get("resourceVersion") or 0))
        return ApiObject(KIND, name, replicas=replicas, image=image, resource_version=version)
    except (yaml_files.YamlError, UserError) as error:
        raise CommandError(f"error: error parsing {path}: {error}") from None
    except AttributeError, KeyError, TypeError, ValueError:  # a field is missing or ill-typed
        raise CommandError(
            f"error: error parsing {path}: expected a Deployment with one container, "
            "as `kubectl get deploy NAME -o yaml` prints it"
        ) from None


def _integer(value: object) -> int:
    """Convert 3 or "3", but raise `ValueError` for 1.5 and True, which `int` alone accepts."""
    return int(str(value))


def _require(field: str, found: object, expected: str) -> None:
    if found != expected:
        raise UserError(f'found the {field} "{found}", but only "{expected}" is simulated')
