# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The service that connects a stack to PostgreSQL's primary."""

from __future__ import annotations

from typing import Any

from ..model import discovery

POSTGRES = "postgres"  # the stack, its shared network and its node label
MEMBER = "postgres_member"
ETCD = "postgres_etcd"
PROXY = "postgres-proxy"  # the service, and the key of the network to it
MEMBERS_NETWORK = "postgres-members"  # the key of the shared network
PROXY_IMAGE = "docker.io/library/haproxy:3.4-alpine"
PORT = 5432

# The backend `names` only resolves names for PROXY_SCRIPT, which sets the one real server.
PROXY_CONFIGURATION = f"""\
global
  maxconn 2000
  nbthread 1
.if version_atleast(3.2)
  tune.lua.bool-sample-conversion normal
.endif
  lua-load /dev/shm/proxy.lua
defaults
  mode tcp
  timeout connect 3s
  timeout client 24d
  timeout server 24d
resolvers docker
  parse-resolv-conf
  timeout resolve 3s
  hold obsolete 60s
  hold nx 60s
backend names
  default-server resolvers docker resolve-prefer ipv4 init-addr none
  server-template member 9 tasks.{MEMBER}:8008
  server-template etcd 9 tasks.{ETCD}:8008
listen postgres
  bind :{PORT}
  retries 3
  option tcpka
  clitcpka-idle 10s
  clitcpka-intvl 5s
  clitcpka-cnt 3
  srvtcpka-idle 10s
  srvtcpka-intvl 5s
  srvtcpka-cnt 6
  tcp-request inspect-delay 40s
  tcp-request content lua.wait_for_primary
  server primary 127.0.0.1:{PORT} disabled"""

# HAProxy's own checks cannot tell a slow primary from a demoted one, and know only the addresses
# in Swarm's DNS. Every member and every etcd task names the leader at /cluster.
PROXY_SCRIPT = r"""local primary, confirmed, restarting, pending = nil, false, false, {}

-- Return the status and the text of a response, or nothing.
local function get(address, path, seconds)
  local socket = core.tcp()
  socket:settimeout(seconds)
  local text = socket:connect(address, 8008)
    and socket:send("GET " .. path .. " HTTP/1.0\r\n\r\n") and socket:receive("*a")
  socket:close()
  if text then return tonumber(text:match("^HTTP/%S+ (%d+)") or ""), text end
end

local function get_in_background(address, path, on_success)
  if pending[address .. path] then return end
  pending[address .. path] = true
  core.register_task(function()
    local _, status, text = pcall(get, address, path, 5)
    pending[address .. path] = nil
    if status == 200 then on_success(text) end
  end)
end

-- Close all sessions, and send new ones to this address. Without an address they wait.
local function set_primary(address)
  local server = core.backends.postgres.servers.primary
  server:set_maint()
  server:shut_sess()
  primary, confirmed, restarting = address, address ~= nil, false
  if address then
    server:set_addr(address)
    server:set_ready()
  end
  core.Warning("primary: " .. (address or "none"))
end

local function try_member(address)
  if address == primary then return end
  get_in_background(address, "/primary", function(text)
    -- A new leader is read-only until its promotion has ended.
    if not confirmed and text:find('"role": "primary"') then set_primary(address) end
  end)
end

local function try_leader(cluster)
  local address = cluster:match('"role": "leader".-"host": "([%d.]+)"')
  if address then try_member(address) end
end

-- Ask one task for the leader. Each request for /primary costs a replica without a primary a new
-- session, which slows the failover, so all members are only tried now and then.
local function search(round)
  local addresses = {}
  for name, server in pairs(core.backends.names.servers) do
    local address = server:get_addr():match("^%d+%.%d+%.%d+%.%d+")
    if address then table.insert(addresses, address) end
    if address and round % 75 == 0 and name:find("^member") then try_member(address) end
  end
  table.sort(addresses)
  if #addresses > 0 then
    get_in_background(addresses[round % #addresses + 1], "/cluster", try_leader)
  end
end

-- An unresponsive primary keeps its sessions until another member has taken over.
core.register_task(function()
  while true do
    local asked = primary
    if asked then
      local _, status, text = pcall(get, asked, "/primary", 3)
      if asked == primary then
        confirmed = status == 200
        local state = confirmed and text:match('"state": "(%a+)') or ""
        restarting = state:find("stop") or state:find("start")
        if status == 503 then set_primary(nil) end
      end
    end
    core.msleep(1000)
  end
end)

core.register_task(function()
  local round = 0
  while true do
    round = confirmed and 0 or round + 1
    if round > 0 then pcall(search, round) end
    core.msleep(400)
  end
end)

core.register_action("wait_for_primary", {"tcp-req"}, function()
  for _ = 1, 150 do
    if primary and not restarting then return end
    core.msleep(200)
  end
end)"""
_START = (
    'cd /dev/shm; printf "%s\\n" "$CONFIG" >proxy.cfg; printf "%s\\n" "$SCRIPT" >proxy.lua; '
    "exec haproxy -db -f proxy.cfg"
)


def proxy_service() -> dict[str, Any]:
    rollout = {"order": "start-first", "monitor": "40s"}
    wait = discovery.wait_for_any([f"tasks.{MEMBER}"])
    return {
        "image": PROXY_IMAGE,
        "entrypoint": ["sh", "-ec"],
        "command": [f"{wait}; {_START}"],
        "environment": {"CONFIG": PROXY_CONFIGURATION, "SCRIPT": PROXY_SCRIPT},
        "user": "65532:65532",
        "read_only": True,
        "cap_drop": ["ALL"],
        "networks": {PROXY: None, MEMBERS_NETWORK: None},
        "stop_signal": "SIGUSR1",  # HAProxy lets its open connections finish
        "stop_grace_period": "10s",
        "healthcheck": {
            # The image may have no network client, so the check looks for a listening socket.
            "test": ["CMD", "grep", "-q", f":{PORT:04X} 00000000:0000 0A", "/proc/net/tcp"],
            "interval": "10s",
            "timeout": "8s",
            "retries": 2,
            "start_period": discovery.START_PERIOD,
        },
        "deploy": {
            "mode": "global",
            "placement": {"constraints": [f"node.labels.{POSTGRES} == true"]},
            "update_config": {**rollout, "failure_action": "rollback"},
            "rollback_config": dict(rollout),
            "resources": {"limits": {"cpus": "1", "memory": "128M", "pids": 64}},
        },
    }
