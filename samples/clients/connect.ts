// Calls over Connect and gRPC-Web, from a browser or from Node.js.
import { createClient } from "@connectrpc/connect";
import { createConnectTransport, createGrpcWebTransport } from "@connectrpc/connect-web";
import { newKey } from "@parvi/client";
import { Account } from "./generated/bank/v1/account_pb";
import { Live } from "./generated/parvi/v1/live_pb";

/** Deposits 5, and returns the balance as the first live value has it. */
export async function depositAndWatch(baseUrl: string, id: string, token: string, isWeb: boolean): Promise<string> {
  const transport = isWeb ? createGrpcWebTransport({ baseUrl }) : createConnectTransport({ baseUrl });
  const authorization = `Bearer ${token}`;
  const headers = { authorization, "parvi-id": encodeURIComponent(id), "idempotency-key": newKey() };
  await createClient(Account, transport).deposit({ amount: 5n }, { headers });

  const end = new AbortController();
  const watch = [`/account/${encodeURIComponent(id)}`];
  try {
    const options = { headers: { authorization }, signal: end.signal };
    for await (const { result } of createClient(Live, transport).watch({ watch }, options))
      if (result.case) return result.value;
    return "";
  } finally {
    end.abort();
  }
}
