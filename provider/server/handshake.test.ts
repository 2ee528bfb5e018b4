import { describe, expect, it } from "vitest";
import { selfSignedCertificate } from "../../src/platform/grpc/certificate.ts";
import { handshakeLine, magicCookie, readHandshake } from "./handshake.ts";

const pluginEnvironment = { [magicCookie.name]: magicCookie.value, PLUGIN_PROTOCOL_VERSIONS: "5,6" };

describe("the handshake", () => {
  it("returns undefined if the magic cookie is missing or wrong", () => {
    expect(readHandshake({})).toBeUndefined();
    expect(readHandshake({ ...pluginEnvironment, [magicCookie.name]: "x" })).toBeUndefined();
  });

  it("reads the client certificate and the socket directory from the environment", () => {
    expect(
      readHandshake({ ...pluginEnvironment, PLUGIN_CLIENT_CERT: "PEM", PLUGIN_UNIX_SOCKET_DIR: "/run/x" }),
    ).toEqual({
      clientCertificatePem: "PEM",
      socketDirectory: "/run/x",
      compatible: true,
    });
    expect(readHandshake({ ...pluginEnvironment, PLUGIN_CLIENT_CERT: "" })).toEqual({
      clientCertificatePem: undefined,
      socketDirectory: undefined,
      compatible: true,
    });
  });

  it.each(["5", "", "16", "4,5"])("reports the protocol versions %j as incompatible", (versions) => {
    expect(readHandshake({ ...pluginEnvironment, PLUGIN_PROTOCOL_VERSIONS: versions })?.compatible).toBe(
      false,
    );
  });

  it("formats a line with six fields and an unpadded base64 certificate", () => {
    expect(handshakeLine("/tmp/a/s", undefined)).toBe("1|6|unix|/tmp/a/s|grpc|\n");
    const certificate = selfSignedCertificate();
    const line = handshakeLine("/tmp/a/s", certificate);
    expect(line).toMatch(/^1\|6\|unix\|\/tmp\/a\/s\|grpc\|[A-Za-z0-9+/]+\n$/);
    expect(Buffer.from(line.trimEnd().split("|")[5]!, "base64").equals(certificate.der)).toBe(true);
  });
});
