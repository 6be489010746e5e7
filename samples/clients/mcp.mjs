// An MCP server with a tool for each operation that you name: node mcp.mjs URL account_get account_deposit
import { Server } from "@modelcontextprotocol/sdk/server/index.js";
import { StdioServerTransport } from "@modelcontextprotocol/sdk/server/stdio.js";
import { CallToolRequestSchema, ListToolsRequestSchema } from "@modelcontextprotocol/sdk/types.js";
import { connect } from "@parvi/client";

const [url, ...names] = process.argv.slice(2);
const parvi = connect({ url, token: () => process.env.PARVI_TOKEN });
const { data: api } = await parvi.GET("/openapi.json");

/** Replaces references by their schemas. One that contains itself accepts anything there. */
function inlined(schema, outer = []) {
  if (Array.isArray(schema)) return schema.map((each) => inlined(each, outer));
  if (typeof schema !== "object" || schema === null) return schema;
  if (typeof schema.$ref !== "string")
    return Object.fromEntries(Object.entries(schema).map(([key, each]) => [key, inlined(each, outer)]));
  const name = schema.$ref.split("/").pop();
  return outer.includes(name) ? {} : inlined(api.components.schemas[name], [...outer, name]);
}

function toolOf(name) {
  const found = Object.entries(api.paths).find(([, { get, post }]) => post && (get ?? post).operationId === name);
  if (!found) throw new Error(`no rpc with a standard path has the operation ${name}`);
  const [path, { get, post }] = found;
  const properties = {
    id: { type: "string", description: "The id of the entity." },
    request: inlined(post.requestBody.content["application/json"].schema),
    ...(!get && { key: { type: "string", description: "A new UUID. Use it again only to repeat this call." } }),
  };
  const inputSchema = { type: "object", properties, required: get ? ["id"] : ["id", "key"] };
  return { path, name, description: post.description ?? post.summary, inputSchema, annotations: { readOnlyHint: !!get } };
}

const tools = names.map(toolOf);
const server = new Server({ name: "parvi", version: api.info.version }, { capabilities: { tools: {} } });
server.setRequestHandler(ListToolsRequestSchema, () => ({ tools }));
server.setRequestHandler(CallToolRequestSchema, async ({ params }) => {
  const tool = tools.find(({ name }) => name === params.name);
  if (!tool) throw new Error(`there is no tool ${params.name}`);
  const { id, request = {}, key } = params.arguments ?? {};
  const missing = tool.inputSchema.required.find((name) => typeof params.arguments?.[name] !== "string");
  if (missing) throw new Error(`${missing} must be a string`);
  const { data, error } = await parvi.POST(tool.path, { params: { path: { id }, header: { "Idempotency-Key": key } }, body: request });
  return { content: [{ type: "text", text: JSON.stringify(error ?? data) }], isError: !!error };
});
await server.connect(new StdioServerTransport());
