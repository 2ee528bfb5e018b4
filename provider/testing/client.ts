/** @module A plugin protocol client for tests. It starts a provider process as go-plugin does and calls its RPCs. */
import { type ChildProcess, spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { Client, credentials, type ServiceError } from "@grpc/grpc-js";
import { type Certificate, selfSignedCertificate } from "../../src/platform/grpc/certificate.ts";
import type { GrpcMethod } from "../../src/platform/grpc/protobuf.ts";
import { magicCookie } from "../server/handshake.ts";

/** A running provider process and the client that is connected to it. */
export interface StartedProvider {
  readonly process: ChildProcess;
  readonly socketPath: string;
  /** The handshake line that the process printed. */
  readonly line: string;
  readonly stderr: () => string;
  readonly client: ProviderClient;
  /** Resolves to the exit status of the process, or to the signal that terminated it. */
  readonly exited: Promise<number | NodeJS.Signals>;
}

export interface ProviderClient {
  call<Request extends DescMessage, Response extends DescMessage>(
    rpc: GrpcMethod<Request, Response>,
    request: NoInfer<MessageInitShape<Request>>,
  ): Promise<MessageShape<Response>>;
  /** Sends an encoded request and returns the encoded response. */
  raw(path: string, request?: Buffer): Promise<Buffer>;
  readonly grpc: Client;
  close(): void;
}

export interface StartOptions {
  readonly environment?: NodeJS.ProcessEnv;
  /** Whether to connect without mutual TLS, as older clients do. */
  readonly plain?: boolean;
  /** Whether the client presents a different certificate from the one that it announced. */
  readonly impostor?: boolean;
}

/**
 * Starts a provider process and connects a client to it.
 *
 * @throws Error with the process's stderr if it exits before printing the handshake line
 */
export async function startProvider(program: string, options: StartOptions = {}): Promise<StartedProvider> {
  const announced = selfSignedCertificate();
  const child = spawn(process.execPath, [program], {
    env: {
      ...process.env,
      [magicCookie.name]: magicCookie.value,
      PLUGIN_PROTOCOL_VERSIONS: "5,6",
      ...(options.plain ? {} : { PLUGIN_CLIENT_CERT: announced.certificatePem }),
      ...options.environment,
    },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stderr = "";
  child.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  const exited = new Promise<number | NodeJS.Signals>((resolve) => {
    child.on("close", (status, signal) => resolve(status ?? signal ?? "SIGKILL"));
  });
  const line = await firstLine(child);
  if (line === undefined) {
    await exited;
    throw new Error(`no first line; stderr:\n${stderr}`);
  }
  const [, , , socketPath = "", , encoded = ""] = line.split("|");
  const server = options.plain ? undefined : new X509Certificate(Buffer.from(encoded, "base64"));
  const identity = options.impostor ? selfSignedCertificate() : announced;
  return {
    process: child,
    socketPath,
    line,
    stderr: () => stderr,
    client: connectProvider(socketPath, server, identity),
    exited,
  };
}

function firstLine({ stdout }: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    let text = "";
    stdout?.on("data", (chunk) => {
      text += chunk;
      if (text.includes("\n")) resolve(text.slice(0, text.indexOf("\n")));
    });
    stdout?.on("close", () => resolve(undefined));
  });
}

/**
 * Connects a client to a provider's socket.
 *
 * @param server the expected server certificate. Without it, the client does not use TLS.
 */
export function connectProvider(
  socketPath: string,
  server?: X509Certificate,
  identity?: Certificate,
): ProviderClient {
  const channel =
    server === undefined || identity === undefined
      ? credentials.createInsecure()
      : credentials.createSsl(
          Buffer.from(server.toString()),
          Buffer.from(identity.privateKeyPem),
          Buffer.from(identity.certificatePem),
        );
  const grpc = new Client(`unix:${socketPath}`, channel, {
    "grpc.ssl_target_name_override": "localhost",
    "grpc.max_receive_message_length": -1,
    "grpc.max_send_message_length": -1,
  });
  const raw = (path: string, request: Buffer = Buffer.alloc(0)): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      const passThrough = (bytes: Buffer) => bytes;
      const onResponse = (error: ServiceError | null, response?: Buffer) =>
        response === undefined ? reject(error) : resolve(response);
      grpc.makeUnaryRequest(
        path,
        passThrough,
        passThrough,
        request,
        { deadline: Date.now() + 20_000 },
        onResponse,
      );
    });
  return {
    call: async (rpc, request) => rpc.response.decode(await raw(rpc.path, rpc.request.encode(request))),
    raw,
    grpc,
    close: () => grpc.close(),
  };
}
