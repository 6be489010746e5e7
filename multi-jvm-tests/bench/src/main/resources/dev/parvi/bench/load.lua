-- Sends requests for random keys or for new ones. Arguments: number of keys or 0 for new ones; prefix of the keys; and for each request, its
-- method, path and body. In a path, {key} stands for the key. A header with the value {new} gets a new random value in each request but a GET.
local keys, prefix, new
local requests = {}
local threads, sent = 0, 0

function setup(thread)
  thread:set("number", threads)
  threads = threads + 1
end

function init(arguments)
  keys, prefix = tonumber(arguments[1]), arguments[2]
  for n = 3, #arguments, 3 do
    table.insert(requests, {method = arguments[n], path = arguments[n + 1], body = arguments[n + 2] ~= "" and arguments[n + 2] or nil})
  end
  -- All threads start at the same time, so the address of a table makes their seeds different.
  math.randomseed(os.time() + tonumber(tostring({}):match("0x(%x+)"), 16) % 2147483647)
  for name, value in pairs(wrk.headers) do
    if value == "{new}" then new = name end
  end
end

local function random()
  return math.random(0, 2147483647)
end

function request()
  sent = sent + 1
  local chosen = requests[sent % #requests + 1]
  local key = prefix .. (keys == 0 and number .. "-" .. sent or string.format("%07d", math.random(keys)))
  if new then
    wrk.headers[new] = chosen.method ~= "GET" and string.format("%08x%08x%08x%08x", random(), random(), random(), random()) or nil
  end
  wrk.headers["Content-Type"] = chosen.body and "application/json"
  return wrk.format(chosen.method, (chosen.path:gsub("{key}", key)), nil, chosen.body)
end

function done(summary, latency, requests)
  local errors = summary.errors
  io.write(string.format(
    "RESULT requests=%d micros=%d p50=%d p99=%d max=%d status=%d socket=%d\n",
    summary.requests, summary.duration, latency:percentile(50), latency:percentile(99), latency.max,
    errors.status, errors.connect + errors.read + errors.write + errors.timeout))
end
