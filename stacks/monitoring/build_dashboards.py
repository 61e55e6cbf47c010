"""Writes dashboards/*.json with Grafana's Foundation SDK. Run it in the services' environment.

The JSON files are committed, so that a release needs no SDK. A test compares them with this source.
"""

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from grafana_foundation_sdk.builders import common, dashboard, prometheus, stat, table, timeseries
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import common as kinds
from grafana_foundation_sdk.models import dashboard as model
from grafana_foundation_sdk.models.prometheus import PromQueryFormat

FOLDER = Path(__file__).parent
SOURCE = model.DataSourceRef(type_val="prometheus", uid="prometheus")
TAG = "swarm"

# Thresholds: {lowest value: colour}; None is the base.
Colours = Mapping[float | None, str]
NEUTRAL: Colours = {None: "blue"}
ZERO_IS_GOOD: Colours = {None: "green", 1: "red"}
ONE_IS_GOOD: Colours = {None: "red", 1: "green"}
USAGE: Colours = {None: "green", 0.8: "orange", 0.9: "red"}
ERRORS: Colours = {None: "green", 0.01: "orange", 0.05: "red"}

Panel = stat.Panel | table.Panel | timeseries.Panel


def number(title: str, query: str, unit: str = "short", colours: Colours = NEUTRAL) -> stat.Panel:
    """The current value; six fill a row."""
    steps = [model.Threshold(value=value, color=colour) for value, colour in colours.items()]
    return (
        stat.Panel()
        .title(title)
        .datasource(SOURCE)
        .with_target(prometheus.Dataquery().ref_id("A").expr(query).instant())
        .unit(unit)
        .reduce_options(common.ReduceDataOptions().calcs(["lastNotNull"]))
        .graph_mode(kinds.BigValueGraphMode.NONE)
        .thresholds(dashboard.ThresholdsConfig().mode(model.ThresholdsMode.ABSOLUTE).steps(steps))
        .span(4)
        .height(4)
    )


def graph(title: str, unit: str, queries: Mapping[str, str]) -> timeseries.Panel:
    """Values over time, of {legend: query}; two fill a row."""
    panel = timeseries.Panel().title(title).datasource(SOURCE).unit(unit).min(0).fill_opacity(10)
    for letter, (legend, query) in zip("ABCD", queries.items(), strict=False):
        panel.with_target(
            prometheus.Dataquery().ref_id(letter).expr(query).legend_format(legend).range()
        )
    legend_options = (
        common.VizLegendOptions()
        .show_legend(True)
        .display_mode(kinds.LegendDisplayMode.LIST)
        .placement(kinds.LegendPlacement.BOTTOM)
    )
    return panel.legend(legend_options).span(12).height(8)


def listing(title: str, query: str, value: str = "", unit: str = "short") -> table.Panel:
    """One row for each series. `value` names the column of values; without it there is none."""
    columns = {
        "excludeByName": {"Time": True, "Value": not value},
        "renameByName": {"Value": value},
    }
    target = prometheus.Dataquery().ref_id("A").expr(query).instant().format(PromQueryFormat.TABLE)
    return (
        table.Panel()
        .title(title)
        .datasource(SOURCE)
        .with_target(target)
        .with_transformation(model.DataTransformerConfig(id_val="organize", options=columns))
        .override_by_field_type("number", [model.DynamicConfigValue(id_val="unit", value=unit)])
        .span(12)
        .height(8)
    )


def board(
    uid: str, title: str, panels: Iterable[Panel], choice: tuple[str, str] | None = None
) -> dict[str, Any]:
    """A dashboard as JSON data. `choice` is (label, series) of its variable."""
    of_stack = '{stack="$stack"}' if choice and choice[0] == "stack" else ""
    releases = (
        dashboard.AnnotationQuery()
        .name("Releases")
        .datasource(SOURCE)
        .enable(True)
        .icon_color("purple")
        .expr(
            f"swarm_last_release_timestamp_seconds{of_stack} * 1000"
            " * on (stack) group_left (tag, verdict) swarm_last_release_info"
        )
    )
    builder = (
        dashboard.Dashboard(title)
        .uid(f"swarm-{uid}")
        .tags([TAG])
        .readonly()
        .refresh("30s")
        .time("now-3h", "now")
        .tooltip(model.DashboardCursorSync.CROSSHAIR)
        .annotation(releases)
        .link(
            dashboard.DashboardLink("Swarm")
            .type(model.DashboardLinkType.DASHBOARDS)
            .tags([TAG])
            .keep_time(True)
        )
    )
    if choice:
        label, series = choice
        builder.with_variable(
            dashboard.QueryVariable(label)
            .datasource(SOURCE)
            .query(f"label_values({series}, {label})")
            .refresh(model.VariableRefresh.ON_TIME_RANGE_CHANGED)
            .sort(model.VariableSort.ALPHABETICAL_ASC)
        )
    for place, panel in enumerate(panels, 1):
        builder.with_panel(panel.id(place))
    data: dict[str, Any] = json.loads(JSONEncoder().encode(builder.build()))
    # Options of the Prometheus data source that the SDK's annotation lacks.
    data["annotations"]["list"][0] |= {
        "useValueForTime": True,
        "titleFormat": "{{stack}} {{tag}}",
        "textFormat": "{{verdict}}",
    }
    return data


def rate(series: str) -> str:
    return f"rate({series}[$__rate_interval])"


def error_share(counter: str, errors: str, of: str) -> str:
    """0 instead of no data while nothing fails."""
    failed = rate(f"{counter}{{{of}, {errors}}}")
    return f"(sum({failed}) or vector(0)) / clamp_min(sum({rate(f'{counter}{{{of}}}')}), 1e-9)"


def quantile(share: float, buckets: str, by: str = "") -> str:
    return f"histogram_quantile({share}, sum by (le{by and ', '}{by}) ({rate(buckets)}))"


def cluster() -> dict[str, Any]:
    idle = rate('node_cpu_seconds_total{mode="idle"}')
    short = "swarm_service_replicas_running < bool swarm_service_replicas_desired"
    firing = 'ALERTS{alertstate="firing", alertname!="Heartbeat"}'
    nodes = "swarm_node_up * on (node_id) group_left (role, zone, engine_version) swarm_node_info"
    memory = "1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes"
    panels: list[Panel] = [
        number("Nodes up", "sum(swarm_node_up)"),
        number("Nodes down", "sum(1 - swarm_node_up)", colours=ZERO_IS_GOOD),
        number(
            "Managers that may fail", "swarm_quorum_margin", colours={None: "orange", 1: "green"}
        ),
        number("Tasks", "sum(swarm_node_tasks_running)"),
        number("Services short of replicas", f"sum({short})", colours=ZERO_IS_GOOD),
        number("Alerts firing", f"count({firing}) or vector(0)", colours=ZERO_IS_GOOD),
        listing("Nodes", f"max by (node, role, zone, engine_version) ({nodes})", "up"),
        listing("Alerts", "max by (alertname, alertstate, severity, node, service) (ALERTS)"),
        graph("CPU", "percentunit", {"{{node}}": f"1 - avg by (node) ({idle})"}),
        graph("Memory", "percentunit", {"{{node}}": memory}),
        graph(
            "Fullest disk", "percentunit", {"{{node}}": "1 - min by (node) (node:disk_free:ratio)"}
        ),
        graph("Tasks by node", "short", {"{{node}}": "sum by (node) (swarm_node_tasks_running)"}),
        listing("Current releases", "max by (stack, tag, number) (swarm_release_info)"),
        graph(
            "Memory by stack",
            "bytes",
            {"{{stack}}": 'sum by (stack) (container_memory_working_set_bytes{stack!=""})'},
        ),
    ]
    return board("cluster", "Cluster", panels)


def node() -> dict[str, Any]:
    it = 'node="$node"'
    cpu = rate(f'node_cpu_seconds_total{{{it}, mode!="idle"}}')
    idle = rate(f'node_cpu_seconds_total{{{it}, mode="idle"}}')
    total, free = (f"node_memory_{name}_bytes{{{it}}}" for name in ("MemTotal", "MemAvailable"))
    reserved = f"sum(swarm_node_reserved_memory_bytes{{{it}}})"
    tasks = f'{{{it}, service!=""}}'
    task_cpu = rate(f"container_cpu_usage_seconds_total{tasks}")
    host = f'{{{it}, id="/"}}'
    panels: list[Panel] = [
        number("Up", f"max(swarm_node_up{{{it}}})", "bool_yes_no", ONE_IS_GOOD),
        number("Uptime", f"time() - node_boot_time_seconds{{{it}}}", "s"),
        number("Tasks", f"sum(swarm_node_tasks_running{{{it}}})"),
        number("CPU", f"1 - avg({idle})", "percentunit", USAGE),
        number("Memory", f"1 - {free} / {total}", "percentunit", USAGE),
        number("Fullest disk", f"1 - min(node:disk_free:ratio{{{it}}})", "percentunit", USAGE),
        graph("CPU cores by mode", "short", {"{{mode}}": f"sum by (mode) ({cpu})"}),
        graph(
            "Memory", "bytes", {"used": f"{total} - {free}", "reserved": reserved, "total": total}
        ),
        graph(
            "CPU cores by service",
            "short",
            {"{{service}}": f"sum by (service) ({task_cpu})"},
        ),
        graph(
            "Memory by service",
            "bytes",
            {"{{service}}": f"sum by (service) (container_memory_working_set_bytes{tasks})"},
        ),
        graph("Disk space", "percentunit", {"{{mountpoint}}": f"1 - node:disk_free:ratio{{{it}}}"}),
        graph(
            "Disk traffic",
            "Bps",
            {
                f"{{{{device}}}} {way}": rate(f"node_disk_{way}_bytes_total{{{it}}}")
                for way in ("read", "written")
            },
        ),
        graph(
            "Network",
            "Bps",
            {
                f"{{{{interface}}}} {way}": rate(f"container_network_{way}_bytes_total{host}")
                for way in ("receive", "transmit")
            },
        ),
        graph("Load", "short", {f"{n} min": f"node_load{n}{{{it}}}" for n in (1, 5, 15)}),
    ]
    return board("node", "Node", panels, ("node", "swarm_node_info"))


def stack() -> dict[str, Any]:
    it = '{stack="$stack"}'
    running, desired = (f"swarm_service_replicas_{name}{it}" for name in ("running", "desired"))
    cpu, memory = (
        rate(f"container_cpu_usage_seconds_total{it}"),
        "container_memory_working_set_bytes",
    )
    failures = f"swarm_service_task_failures_total{it}"
    panels: list[Panel] = [
        number("Services", f"count({desired})"),
        number("Tasks", f"sum({running})"),
        number("Missing tasks", f"sum(clamp_min({desired} - {running}, 0))", colours=ZERO_IS_GOOD),
        number(
            "Failures in an hour", f"round(sum(increase({failures}[1h])))", colours=ZERO_IS_GOOD
        ),
        number("CPU cores", f"sum({cpu})"),
        number("Memory", f"sum({memory}{it})", "bytes"),
        listing(
            "Services",
            f"max by (service, mode, tag, state) (swarm_service_info{it}"
            " * on (service) group_left (state) (swarm_service_update_state == 1))",
        ),
        graph("Replicas", "short", {"{{service}}": running, "{{service}} desired": desired}),
        graph(
            "CPU cores by task",
            "short",
            {"{{service}} on {{node}}": f"sum by (service, node, task) ({cpu})"},
        ),
        graph("Memory by task", "bytes", {"{{service}} on {{node}}": f"{memory}{it}"}),
        graph(
            "Memory of the limit",
            "percentunit",
            {
                "{{service}}": f"max by (service) ({memory}{it}"
                " / (container_spec_memory_limit_bytes > 0))"
            },
        ),
        graph("Task failures in 5 minutes", "short", {"{{service}}": f"increase({failures}[5m])"}),
    ]
    return board("stack", "Stack", panels, ("stack", 'swarm_service_info{stack!=""}'))


def edge() -> dict[str, Any]:
    https = 'entrypoint="websecure"'
    counter = "traefik_entrypoint_requests_total"
    requests = rate(f"{counter}{{{https}}}")
    seconds = f"traefik_entrypoint_request_duration_seconds_bucket{{{https}}}"
    left = "swarm_certificate_expiry_timestamp_seconds - time()"
    connections = f"traefik_open_connections{{{https}}}"
    by_service = "traefik_service_request_duration_seconds_bucket"
    panels: list[Panel] = [
        number("Proxies", 'sum(up{job="edge"})', colours=ONE_IS_GOOD),
        number("Requests", f"sum({requests})", "reqps"),
        number("Errors", error_share(counter, 'code=~"5.."', https), "percentunit", ERRORS),
        number("Latency, 95th percentile", quantile(0.95, seconds), "s"),
        number("Open connections", f"sum({connections})"),
        number(
            "First certificate expires in", f"min({left})", "s", {None: "red", 7 * 86400: "green"}
        ),
        graph("Requests by status", "reqps", {"{{code}}": f"sum by (code) ({requests})"}),
        graph("Requests by node", "reqps", {"{{node}}": f"sum by (node) ({requests})"}),
        graph(
            "Requests by service",
            "reqps",
            {"{{service}}": f"sum by (service) ({rate('traefik_service_requests_total')})"},
        ),
        graph(
            "Latency by service, 95th percentile",
            "s",
            {"{{service}}": quantile(0.95, by_service, "service")},
        ),
        graph("Open connections", "short", {"{{node}}": f"sum by (node) ({connections})"}),
        listing("Certificates", f"min by (host) ({left})", "expires in", "s"),
    ]
    return board("edge", "Edge", panels)


def monsterstack() -> dict[str, Any]:
    front, back = (f'service="${{stack}}_{name}"' for name in ("frontend", "imagebackend"))
    pages = f'{front}, route!~"healthz|readyz"'
    requests = rate(f"http_requests_total{{{pages}}}")
    seconds = f"http_request_seconds_bucket{{{pages}}}"
    pictures = rate(f"pictures_total{{{front}}}")
    drawn = rate(f"http_requests_total{{{back}}}")
    errors = error_share("http_requests_total", 'status=~"5.."', pages)
    panels: list[Panel] = [
        number("Frontends", f"sum(up{{{front}}})", colours=ONE_IS_GOOD),
        number("Image backends", f"sum(up{{{back}}})", colours=ONE_IS_GOOD),
        number("Requests", f"sum({requests})", "reqps"),
        number("Errors", errors, "percentunit", ERRORS),
        number("Latency, 95th percentile", quantile(0.95, seconds), "s"),
        number("Open circuit breakers", f"sum(breaker_open{{{front}}})", colours=ZERO_IS_GOOD),
        graph(
            "Requests by route",
            "reqps",
            {"/{{route}} {{status}}": f"sum by (route, status) ({requests})"},
        ),
        graph("Latency", "s", {f"p{n}": quantile(n / 100, seconds) for n in (50, 95, 99)}),
        graph(
            "Requests by task",
            "reqps",
            {"{{node}} {{instance}}": f"sum by (node, instance) ({requests})"},
        ),
        graph("Pictures by source", "reqps", {"{{layer}}": f"sum by (layer) ({pictures})"}),
        graph(
            "Image backend", "reqps", {"/{{route}} {{status}}": f"sum by (route, status) ({drawn})"}
        ),
        graph(
            "Open circuit breakers",
            "short",
            {"{{name}}": f"sum by (name) (breaker_open{{{front}}})"},
        ),
    ]
    return board("monsterstack", "MonsterStack", panels, ("stack", "breaker_open"))


def postgres() -> dict[str, Any]:
    missing = "max(postgres_members - postgres_members_in_service)"
    failed = "max(postgres_backup_failed + postgres_drill_failed)"
    panels: list[Panel] = [
        number("Primaries", "sum(postgres_primary)", colours=ONE_IS_GOOD),
        number("Missing members", missing, colours=ZERO_IS_GOOD),
        number("Connections", "max(postgres_connections)"),
        number("Age of the backup", "max(postgres_backup_age_seconds)", "s"),
        number("Age of the drill", "max(postgres_drill_age_seconds)", "s"),
        number("Failed backup or drill", failed, colours=ZERO_IS_GOOD),
        graph("Primary", "short", {"{{node}}": "max by (node) (postgres_primary)"}),
        graph("Lag", "bytes", {"{{replica}}": "max by (replica) (postgres_replica_lag_bytes)"}),
        graph("Commits", "ops", {"commits": f"sum({rate('postgres_commits_total')})"}),
        graph("WAL to archive", "bytes", {"waiting": "max(postgres_archive_waiting_bytes)"}),
    ]
    return board("postgres", "PostgreSQL", panels)


def files() -> dict[str, str]:
    """Return the dashboards' texts by their paths in the stack's folder."""
    folders = {"dashboards": (cluster, node, stack, edge, monsterstack), "postgres": (postgres,)}
    return {
        f"{folder}/{build.__name__}.json": json.dumps(build(), indent=1, sort_keys=True) + "\n"
        for folder, builds in folders.items()
        for build in builds
    }


if __name__ == "__main__":
    for name, text in files().items():
        (FOLDER / name).write_text(text, encoding="utf-8")
