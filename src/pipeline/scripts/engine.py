"""Stands between a runbook and the engine of its node: `serve(<own socket>, <socket of the engine>, <settings>, <report>)`.

The services that a runbook deploys are changed as those of other drills are (adapt.ts), so that they can run in the lab.
Everything else passes as it is. The runbook does not see its own container, which `docker stop $(docker ps -q)` would end.
"""

import json
import posixpath
import re
import select
import socket
import threading

DEPLOY = re.compile(rb"POST (?:/v[\d.]+)?/services/(?:create|[^/? ]+/update)[? ]")
CREATE = re.compile(rb"POST (?:/v[\d.]+)?/containers/create[? ]")
VOLUME = re.compile(rb"POST (?:/v[\d.]+)?/volumes/create[? ]")
NETWORK = re.compile(rb"POST (?:/v[\d.]+)?/networks/create[? ]")
START = re.compile(rb"POST (/(?:v[\d.]+/)?containers/[^/? ]+)/start[? ]")
LIST = re.compile(rb"GET (?:/v[\d.]+)?/containers/json[? ]")
OF_PRODUCTION = re.compile(r"^\s*(?:node\.(?:id|hostname|ip|platform\.arch)|engine\.labels\.\S+)\s*==\s*(.*?)\s*$", re.I)
UPGRADE = re.compile(rb"\r\nUpgrade:", re.I)
HAS_INPUT = re.compile(rb"\r\n(?:Upgrade|Transfer-Encoding|Content-Length: *[1-9])", re.I)
# A runbook hardly waits for more answers at the same time.
WORKERS = 64
SERVICE = "com.docker.swarm.service.name"
DIGEST = re.compile(r"@sha256(?::|%3A)[0-9a-f]{64}")
LOGS_OF_THE_ENGINE = ("json-file", "local", "none")


def serve(own, engine, settings, report):
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(own)
    listener.listen(64)

    def work():
        while True:
            client, _ = listener.accept()
            answer(client, engine, settings, report)

    # They are there already: to start one for each request would take longer than the request itself.
    for _ in range(WORKERS):
        threading.Thread(target=work, daemon=True).start()


def answer(client, engine, settings, report):
    """Passes one request on. Connections are not used again: the next request would have to be found in the stream."""
    with client, socket.socket(socket.AF_UNIX) as upstream:
        try:
            upstream.connect(engine)
            head, rest = read_head(client)
            if not head:
                return
            if not UPGRADE.search(head):
                head = with_header(head, b"Connection", b"close")
            if LIST.match(head):
                upstream.sendall(head.replace(b"HTTP/1.1", b"HTTP/1.0", 1))
                client.sendall(without_tools(read_all(upstream), settings["tool"]))
                return
            start = START.match(head) if settings["leftOut"] else None
            if start and is_among(settings["leftOut"], service := service_of(start[1], engine)):
                report(service, "not started, because the drill leaves it out")
                client.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
                return
            head = without_digest(head)
            edit = next((edit for pattern, edit in EDITS if pattern.match(head)), None)
            if edit:
                spec = json.loads(read_body(client, head, rest))
                for difference in edit(spec, settings, head):
                    report(spec.get("Name") or (spec.get("Labels") or {}).get(SERVICE, "a container"), difference)
                head, rest = with_body(head, spec)
            upstream.sendall(head + rest)
            if edit is None and HAS_INPUT.search(head):
                threading.Thread(target=copy, args=(client, upstream), daemon=True).start()
                copy(upstream, client)
            else:
                send_answer(upstream, client)
            client.shutdown(socket.SHUT_RDWR)
        except OSError:
            # One side is gone, and the other one notices.
            pass


def copy(source, target):
    """Passes the end on, too: it is the end of the input of `docker exec -i`."""
    try:
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        pass


def send_answer(upstream, client):
    """For a request without further input, as most are. Who waits no longer, such as for `docker events`, closes the connection."""
    sides = select.poll()
    sides.register(upstream, select.POLLIN)
    sides.register(client, select.POLLIN)
    while upstream.fileno() in [ready for ready, _ in sides.poll()]:
        data = upstream.recv(65536)
        if not data:
            return
        client.sendall(data)


def read_all(source):
    return b"".join(iter(lambda: source.recv(65536), b""))


def read_head(source):
    data = b""
    while b"\r\n\r\n" not in data:
        more = source.recv(65536)
        if not more:
            return b"", b""
        data += more
    head, end, rest = data.partition(b"\r\n\r\n")
    return head + end, rest


def with_header(head, name, value=None):
    """Sets a header, or removes it."""
    head = re.sub(rb"\r\n" + name + rb":[^\r]*", b"", head, flags=re.I)
    return head if value is None else head[:-2] + name + b": " + value + b"\r\n\r\n"


def with_body(head, spec):
    body = json.dumps(spec).encode()
    return with_header(with_header(head, b"Transfer-Encoding"), b"Content-Length", b"%d" % len(body)), body


def read_body(source, head, data):
    length = re.search(rb"\r\nContent-Length: *(\d+)", head, re.I)
    if length:
        while len(data) < int(length[1]):
            data += source.recv(65536)
        return data
    body = b""
    while True:
        while b"\r\n" not in data:
            data += source.recv(65536)
        size, _, data = data.partition(b"\r\n")
        while len(data) < int(size, 16) + 2:
            data += source.recv(65536)
        if int(size, 16) == 0:
            return body
        body, data = body + data[: int(size, 16)], data[int(size, 16) + 2 :]


def without_tools(response, label):
    head, end, body = response.partition(b"\r\n\r\n")
    if b" 200 " not in head.split(b"\r\n")[0]:
        return response
    shown = [one for one in json.loads(body) or [] if label not in (one.get("Labels") or {})]
    body = json.dumps(shown).encode()
    return with_header(head + end, b"Content-Length", b"%d" % len(body)) + body


def without_digest(head):
    """`docker save` loses digests, so that no node has an image by one. The right image was found before."""
    line, end, others = head.partition(b"\r\n")
    return DIGEST.sub("", line.decode("latin-1")).encode("latin-1") + end + others if b"/images/" in line else head


def adapt_container(spec, settings, head):
    if spec.get("Image"):
        spec["Image"] = DIGEST.sub("", spec["Image"])
    name_after_service(spec, head)
    own = spec.get("HostConfig") or {}
    hosts, mounts, variables = ways_to_servers(settings["reach"], own, spec)
    # It has the hosts of the other container.
    if not (own.get("NetworkMode") or "").startswith("container:"):
        add(own, "ExtraHosts", [f"{name}:{address}" for name, address in hosts])
    add(own, "Mounts", mounts)
    add(spec, "Env", variables)
    if own:
        spec["HostConfig"] = own
    return adapt_ports(own) + without_devices(own, settings) + without_privileged(own, spec["Labels"].get(SERVICE), settings)


def is_harmless(path, settings):
    return re.match(settings["devices"]["harmless"], normalised(path))


def normalised(path):
    return posixpath.normpath(re.sub("^/+", "/", path))


def without_devices(own, settings):
    """Removes the machine's devices from the host config of a container, or from the container of a service (devices.ts)."""
    differences = []

    def mounts_device(path):
        return re.match("/dev(?:/|$)", normalised(path)) and not is_harmless(path, settings)

    for field, path_of, is_device in (
        ("Devices", lambda one: one.get("PathOnHost") or "", lambda path: not is_harmless(path, settings)),
        ("Binds", lambda one: one.partition(":")[0] if ":" in one else "", mounts_device),
        ("Mounts", lambda one: one.get("Source") or "", mounts_device),
    ):
        for one in [one for one in own.get(field) or [] if is_device(path_of(one))]:
            own[field].remove(one)
            differences.append(f"has no device {path_of(one)}")
    if any([own.pop("DeviceCgroupRules", None), own.pop("DeviceRequests", None)]):
        differences.append("runs without its device rules and GPUs")
    for mount in own.get("Mounts") or []:
        options = mount.get("VolumeOptions") or {}
        driver = options.get("DriverConfig") or {}
        if replaced := replaced_volume(driver.get("Name"), driver.get("Options")):
            del options["DriverConfig"]
            differences.append(f"{mount.get('Source')} is a local volume instead of {replaced}")
    return differences


def without_privileged(own, service, settings):
    if not own.get("Privileged") or is_among(settings["devices"]["allowed"], service):
        return []
    instead = settings["devices"]["instead"]
    # Docker's clients turn `systempaths` into these two lists.
    own.update(Privileged=False, CapAdd=instead["cap_add"], CapDrop=[], MaskedPaths=[], ReadonlyPaths=[])
    own["SecurityOpt"] = [one for one in instead["security_opt"] if not one.startswith("systempaths")]
    own["DeviceCgroupRules"] = instead["device_cgroup_rules"]
    return [settings["devices"]["says"]]


def adapt_ports(host_config):
    """The node lacks the addresses of production's machine."""
    differences = []
    for port, bindings in (host_config.get("PortBindings") or {}).items():
        for binding in bindings or []:
            if not is_own_address(binding.get("HostIp") or ""):
                binding["HostIp"] = "127.0.0.1"
                differences.append(f"port {port} is open on 127.0.0.1, and not on an address of production")
    return differences


def is_own_address(address):
    try:
        with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as trial:
            trial.bind((address, 0))
        return True
    except OSError:
        return False


def ways_to_servers(reach, mounting, container):
    """Returns the hosts, mounts and variables that lead to the servers with the backup (reach.ts), but for those that the container has."""
    binds = [one.split(":")[1] for one in mounting.get("Binds") or [] if ":" in one]
    mounted = binds + [one.get("Target") or "" for one in mounting.get("Mounts") or []]
    mounts = [
        {"Type": "bind", "Source": source, "Target": path, "ReadOnly": True}
        for path, source in reach["files"].items()
        if not any(f"{path}/".startswith(one.rstrip("/") + "/") for one in mounted)
    ]
    names = [one.partition("=")[0] for one in container.get("Env") or []]
    return reach["hosts"].items(), mounts, [f"{name}={value}" for name, value in reach["env"].items() if name not in names]


def add(spec, field, values):
    had = spec.get(field) or []
    if values:
        spec[field] = had + [one for one in values if one not in had]


def adapt_volume(spec, settings, head):
    replaced = replaced_volume(spec.get("Driver"), spec.get("DriverOpts"))
    if replaced:
        spec.update(Driver="local", DriverOpts={})
    return [f"a local volume instead of {replaced}"] if replaced else []


def replaced_volume(driver, options):
    """The lab has neither production's plugins nor access to its shares. A directory of the manager stays one: the runbook may fill it."""
    kind = (options or {}).get("type", "none")
    if driver not in (None, "", "local"):
        return f"one of the driver {driver}"
    if re.match("/dev(?:/|$)", device := normalised((options or {}).get("device") or "")) and kind != "tmpfs":
        return f"the device {device}"
    return f"a share ({kind})" if kind not in ("none", "tmpfs", "") else None


def adapt_network(spec, settings, head):
    options = spec.get("Options") or {}
    if settings["hasEsp"] or "encrypted" not in options:
        return []
    del options["encrypted"]
    return ["not encrypted: this kernel has no ESP"]


def name_after_service(spec, head):
    """Expectations find containers of `docker compose` as those of a stack called like the project, and others by their name."""
    labels = spec["Labels"] = spec.get("Labels") or {}
    project, service = (labels.get(f"com.docker.compose.{key}") for key in ("project", "service"))
    name = re.search(rb"[?&]name=([\w.-]+)", head.split(b"\r\n")[0])
    if project and service:
        if labels.get("com.docker.compose.oneoff") != "True":
            labels[SERVICE] = f"{project}_{service}"
    elif name:
        labels[SERVICE] = name[1].decode()


def service_of(container, engine):
    """Of a container that no swarm starts, by its path in the API."""
    with socket.socket(socket.AF_UNIX) as upstream:
        upstream.connect(engine)
        upstream.sendall(b"GET %s/json HTTP/1.0\r\nHost: docker\r\n\r\n" % container)
        _, _, body = read_all(upstream).partition(b"\r\n\r\n")
    return ((json.loads(body).get("Config") or {}).get("Labels") or {}).get(SERVICE)


def is_among(names, service):
    """The drill may name a service as its compose file does: `mailer` for `shop_mailer`."""
    return bool(service) and any(one in (service, service.partition("_")[2]) for one in names)


def adapt_service(spec, settings, head):
    """Changes the service, and returns what is not as the runbook wants it, one sentence each."""
    differences = []
    task = spec.get("TaskTemplate") or {}
    mode = spec.get("Mode") or {}
    if is_among(settings["leftOut"], spec.get("Name")) and "Replicated" in mode:
        mode["Replicated"] = {"Replicas": 0}
        differences.append("not started, because the drill leaves it out")
    replicated = mode.get("Replicated") or {}
    replicas = 1 if replicated.get("Replicas") is None else replicated["Replicas"]
    endpoint = spec.get("EndpointSpec") or {}
    ports = endpoint.get("Ports") or []
    is_job = "ReplicatedJob" in mode or "GlobalJob" in mode
    if not settings["hasIpvs"] and not is_job:
        if endpoint.get("Mode") in (None, "", "vip"):
            spec["EndpointSpec"] = {**endpoint, "Mode": "dnsrr"}
            if replicas > 0:
                differences.append("its name resolves to its tasks instead of a virtual IP: this kernel has no IPVS")
        through_host = [port for port in ports if port.get("PublishMode") != "host"]
        for port in through_host:
            port["PublishMode"] = "host"
        if through_host and replicas > 0:
            differences.append("its ports are published only on the node that runs it: this kernel has no IPVS")
        if through_host and replicas > 1 and any(port.get("PublishedPort") for port in ports):
            mode["Replicated"] = {"Replicas": 1}
            differences.append(f"1 task instead of {replicas}: two can't publish the same port on one node")
    container = task.get("ContainerSpec") or {}
    if container.get("Image"):
        container["Image"] = DIGEST.sub("", container["Image"])
    hosts, mounts, variables = ways_to_servers(settings["reach"], container, container)
    add(container, "Hosts", [f"{address} {name}" for name, address in hosts])
    add(container, "Mounts", mounts)
    add(container, "Env", variables)
    differences += without_devices(container, settings)
    placement = task.get("Placement") or {}
    if 0 < placement.get("MaxReplicas", 0) < replicas:
        differences.append(f"more than {placement.pop('MaxReplicas')} of its tasks may run on one node")
    lost = [
        one
        for one in placement.get("Constraints") or []
        if (match := OF_PRODUCTION.match(one)) and match[1] not in settings["nodes"]
    ]
    if lost:
        placement["Constraints"] = [one for one in placement["Constraints"] if one not in lost]
        differences.append(f"runs without the placement constraint {' and '.join(lost)}, which refers to a production node")
    if (task.get("Resources") or {}).get("Reservations"):
        del task["Resources"]["Reservations"]
        differences.append("reserves nothing")
    driver = (task.get("LogDriver") or {}).get("Name")
    if driver and driver not in LOGS_OF_THE_ENGINE:
        del task["LogDriver"]
        differences.append(f"logs locally instead of to {driver}")
    return differences


EDITS = (
    (DEPLOY, adapt_service),
    (CREATE, adapt_container),
    (VOLUME, adapt_volume),
    (NETWORK, adapt_network),
)
