/**
 * @module A loopback server for tests that need faults or services that SeaweedFS lacks. It stores S3 objects without
 * checking signatures, and issues credentials in the formats of the STS API reference.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { RecordedRequest, StubResponse } from "./http-state-server.ts";

export interface AwsServer {
  readonly url: string;
  readonly requests: RecordedRequest[];
  /** The objects by path, such as `/bucket/key`. */
  readonly objects: Map<string, string>;
  /** Overrides the response to a request. `perform` carries the request out and returns the normal response. */
  respond: ((request: RecordedRequest, perform: () => StubResponse) => StubResponse) | undefined;
  close(): Promise<void>;
}

export const awsErrorResponse = (status: number, code: string, message = code): StubResponse => ({
  status,
  body: `<Error><Code>${code}</Code><Message>${message}</Message></Error>`,
});

/** Returns the access key with which a request was signed. */
export const getSigningKey = ({ headers }: RecordedRequest): string | undefined =>
  /Credential=([^/]+)/.exec(headers.authorization ?? "")?.[1];

export async function startAwsServer(): Promise<AwsServer> {
  const listener = createServer(async (incoming, response) => {
    const { method = "", url: path = "", headers } = incoming;
    const request = { method, path, headers, body: Buffer.concat(await incoming.toArray()).toString() };
    server.requests.push(request);
    const perform = () => (method === "POST" ? handleSts(request) : handleS3(server.objects, request));
    const stub = server.respond?.(request, perform) ?? perform();
    if (stub.closesConnection) incoming.socket.destroy();
    else response.writeHead(stub.status ?? 200, stub.headers).end(stub.body);
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const server: AwsServer = {
    url: `http://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    requests: [],
    objects: new Map(),
    respond: undefined,
    async close() {
      listener.close().closeAllConnections();
      await once(listener, "close");
    },
  };
  return server;
}

function handleS3(
  objects: Map<string, string>,
  { method, path, headers, body }: RecordedRequest,
): StubResponse {
  const key = decodeURIComponent(path.split("?")[0]!);
  if (path.includes("list-type=2")) return { body: "<ListBucketResult></ListBucketResult>" };
  if (method === "GET" || method === "HEAD")
    return objects.has(key)
      ? { body: objects.get(key)!, headers: { etag: '"1"' } }
      : awsErrorResponse(404, "NoSuchKey");
  if (headers["if-none-match"] === "*" && objects.has(key))
    return awsErrorResponse(412, "PreconditionFailed");
  if (method === "PUT") objects.set(key, body);
  else objects.delete(key);
  return {};
}

/** Responds for the account 111122223333. The access key of a role is the name of that role. */
function handleSts({ body }: RecordedRequest): StubResponse {
  const { Action, RoleArn = "" } = Object.fromEntries(new URLSearchParams(body));
  const result =
    Action === "GetCallerIdentity"
      ? "<Account>111122223333</Account>"
      : `<Credentials><AccessKeyId>${RoleArn.split("/").at(-1)}</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>role-token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>`;
  return { body: `<${Action}Response><${Action}Result>${result}</${Action}Result></${Action}Response>` };
}
