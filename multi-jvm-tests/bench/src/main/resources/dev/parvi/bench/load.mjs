// Sends deposits with the TypeScript client, first to warm up. Prints the number of all calls and of failures, and then the nanoseconds of each measured call.
const [callers, millis, module, url, keys] = process.argv.slice(1);
const parvi = (await import(module)).connect({ url });
const begin = performance.now() + Number(millis);
const end = begin + Number(millis);
const nanos = [];
let calls = 0;
let failures = 0;

async function repeat() {
  for (let sent = performance.now(); sent < end; sent = performance.now()) {
    const id = `a${Math.floor(Math.random() * keys)}`;
    const { error } = await parvi.POST("/account/{id}/deposit", { params: { path: { id } }, body: { amount: "1" } });
    const now = performance.now();
    calls++;
    if (error) failures++;
    else if (now >= begin && now < end) nanos.push(Math.round((now - sent) * 1e6));
  }
}

await Promise.all(Array.from({ length: Number(callers) }, repeat));
process.stdout.write([calls, failures, ...nanos].join("\n"), () => process.exit());
