-- Sends requests for random keys or for new ones. Arguments: method, path and body, in which {key} stands for the key; number of keys or 0
-- for new ones; prefix of the keys. A header with the value {new} gets a new random value in each request, and one with {timed} a new UUID
-- of version 7.
local method, path, body, keys, prefix, new, timed

-- Keys need milliseconds, as clients give them: a key whose time is not after the last checkpoint's is looked up in the store.
local ffi = require("ffi")
ffi.cdef("struct timeval { long seconds; long micros; }; int gettimeofday(struct timeval *now, void *zone);")
local now = ffi.new("struct timeval")

local function now_millis()
  ffi.C.gettimeofday(now, nil)
  return tonumber(now.seconds) * 1000 + math.floor(tonumber(now.micros) / 1000)
end
local threads, sent = 0, 0

function setup(thread)
  thread:set("number", threads)
  threads = threads + 1
end

function init(arguments)
  method, path, body, keys, prefix = arguments[1], arguments[2], arguments[3], tonumber(arguments[4]), arguments[5]
  -- All threads start at the same time, so the address of a table makes their seeds different.
  math.randomseed(os.time() + tonumber(tostring({}):match("0x(%x+)"), 16) % 2147483647)
  for name, value in pairs(wrk.headers) do
    if value == "{new}" then new = name end
    if value == "{timed}" then timed = name end
  end
  if body ~= "" then wrk.headers["Content-Type"] = "application/json" end
end

local function random()
  return math.random(0, 2147483647)
end

function request()
  sent = sent + 1
  local key = prefix .. (keys == 0 and number .. "-" .. sent or string.format("%07d", math.random(keys)))
  if new then wrk.headers[new] = string.format("%08x%08x%08x%08x", random(), random(), random(), random()) end
  if timed then
    local millis = now_millis()
    wrk.headers[timed] = string.format("%08x-%04x-7%03x-8%03x-%04x%08x",
      math.floor(millis / 65536), millis % 65536, random() % 4096, random() % 4096, random() % 65536, random())
  end
  return wrk.format(method, (path:gsub("{key}", key)), nil, body ~= "" and body:gsub("{key}", key) or nil)
end

function done(summary, latency, requests)
  local errors = summary.errors
  io.write(string.format(
    "RESULT requests=%d micros=%d p50=%d p99=%d max=%d status=%d socket=%d\n",
    summary.requests, summary.duration, latency:percentile(50), latency:percentile(99), latency.max,
    errors.status, errors.connect + errors.read + errors.write + errors.timeout))
end
