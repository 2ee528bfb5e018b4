/**
 * @module Serves releases of the provider and its modules over HTTPS on loopback, with the registry protocols.
 * Source: https://opentofu.org/docs/internals/provider-registry-protocol/
 * Source: https://opentofu.org/docs/internals/module-registry-protocol/
 */
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { selfSignedCertificate } from "../../../src/platform/grpc/certificate.ts";
import type { SigningKey } from "./signing-key.ts";

export interface ProviderRegistry {
  /** The registry's host in a source address, as in `HOST/NAMESPACE/TYPE`. Every namespace has the same providers. */
  readonly host: string;
  /** The variables that make an engine trust the registry's certificate. */
  readonly environment: NodeJS.ProcessEnv;
  /** The published files by name. A test can replace a file to simulate tampering. */
  readonly files: Map<string, Buffer>;
  /** Publishes the provider's files and the module archives in a directory. Files with the same names are replaced. */
  publish(directory: string): void;
  /** Returns a CLI configuration that redirects another registry, such as `registry.opentofu.org`, to this one. */
  impersonate(host: string): string;
  close(): Promise<void>;
}

type PublicKey = Pick<SigningKey, "id" | "publicKey">;

/** Starts an empty registry that announces `key` as the signing key of all providers. */
export async function startProviderRegistry(key: PublicKey): Promise<ProviderRegistry> {
  const files = new Map<string, Buffer>();
  const { certificatePem, privateKeyPem } = selfSignedCertificate();
  const server = createServer({ cert: certificatePem, key: privateKeyPem }, ({ url = "" }, response) => {
    const body = route(url, files, key);
    if (body === undefined) response.writeHead(404).end();
    else if (typeof body === "string") response.writeHead(204, { "x-terraform-get": body }).end();
    else if (Buffer.isBuffer(body)) response.writeHead(200, { "content-length": body.length }).end(body);
    else response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `localhost:${(server.address() as AddressInfo).port}`;
  const trust = mkdtempSync(join(tmpdir(), "conn3x-registry-"));
  writeFileSync(join(trust, "ca.pem"), certificatePem);
  return {
    host,
    environment: { SSL_CERT_FILE: join(trust, "ca.pem") },
    files,
    publish(directory) {
      for (const name of readdirSync(directory))
        if (name.startsWith("terraform-")) files.set(name, readFileSync(join(directory, name)));
    },
    impersonate: (other) =>
      `host "${other}" {\n  services = { "providers.v1" = "https://${host}/v1/providers/", "modules.v1" = "https://${host}/v1/modules/" }\n}\n`,
    async close() {
      server.close().closeAllConnections();
      await once(server, "close");
      rmSync(trust, { recursive: true });
    },
  };
}

/** Returns the file, JSON document or download location at a path, or undefined if there is none. */
function route(
  path: string,
  files: ReadonlyMap<string, Buffer>,
  key: PublicKey,
): object | string | undefined {
  if (path === "/.well-known/terraform.json")
    return { "providers.v1": "/v1/providers/", "modules.v1": "/v1/modules/" };
  if (path.startsWith("/v1/modules/")) return routeModule(path, [...files.keys()]);
  if (path.startsWith("/files/")) return files.get(path.slice("/files/".length));
  const [, type, request] = /^\/v1\/providers\/[^/]+\/([^/]+)\/(.+)$/.exec(path) ?? [];
  const packages = listPackages(files).filter((found) => found.type === type);
  if (packages.length === 0) return undefined;
  if (request === "versions")
    return {
      versions: [...new Set(packages.map(({ version }) => version))].map((version) => {
        const own = packages.filter((found) => found.version === version);
        return {
          version,
          protocols: own[0]!.protocols,
          platforms: own.map(({ os, arch }) => ({ os, arch })),
        };
      }),
    };
  const found = packages.find(({ version, os, arch }) => request === `${version}/download/${os}/${arch}`);
  if (found === undefined) return undefined;
  const { protocols, os, arch, filename, shasum, checksums } = found;
  return {
    protocols,
    os,
    arch,
    filename,
    shasum,
    download_url: `/files/${filename}`,
    shasums_url: `/files/${checksums}`,
    shasums_signature_url: `/files/${checksums}.sig`,
    signing_keys: { gpg_public_keys: [{ key_id: key.id, ascii_armor: key.publicKey }] },
  };
}

/** Serves the module `NAMESPACE/NAME/SYSTEM` from the archives named `terraform-SYSTEM-NAME-VERSION.tar.gz`. */
function routeModule(path: string, files: readonly string[]): object | string {
  const [name, system, request] = path.split("/").slice(4);
  const [prefix, suffix] = [`terraform-${system}-${name}-`, ".tar.gz"];
  if (request !== "versions") return `/files/${prefix}${request}${suffix}`;
  const archives = files.filter((file) => file.startsWith(prefix));
  const versions = archives.map((file) => ({ version: file.slice(prefix.length, -suffix.length) }));
  return { modules: [{ versions }] };
}

/** Lists the packages as the public registries do: from the names in each checksum file, and from the manifest. */
function listPackages(files: ReadonlyMap<string, Buffer>) {
  const line = /^(\w{64}) {2}((terraform-provider-([^_]+)_([^_]+))_([^_]+)_([^_]+)\.zip)$/gm;
  return [...files]
    .filter(([name]) => name.endsWith("_SHA256SUMS"))
    .flatMap(([checksums, text]) =>
      [...String(text).matchAll(line)].map(([, shasum, filename, prefix, type, version, os, arch]) => {
        const protocols: unknown = JSON.parse(String(files.get(`${prefix}_manifest.json`))).metadata
          .protocol_versions;
        return { checksums, shasum, filename, type, version, os, arch, protocols };
      }),
    );
}
