/**
 * @module Fetches a server's host certificate over a separate connection. The `ssh2` library does not support host
 * certificates, so the real connection never sees the certificate and would not detect a revoked certificate authority.
 */
import type { Duplex } from "node:stream";
import ssh2 from "ssh2";
import { certificateSuffix } from "../auth/certificate.ts";
import type { Ssh2Error } from "./ssh2-errors.ts";
import { HandshakeDroppedError } from "./ssh2-errors.ts";

/**
 * The SSH message numbers of the key exchange replies that contain the host key (RFC 4253, 8; RFC 5656, 7.1; RFC 4419,
 * 5).
 */
const replyMessages: readonly number[] = [31, 33];
/** The maximum number of bytes that the server may send before its key exchange reply. */
const maxHandshakeSize = 256 * 1024;

/**
 * Fetches the host certificate by starting a key exchange that prefers certificates, as OpenSSH does. The stream is
 * closed as soon as the server replies, and no credentials are sent.
 *
 * @param signal closes the stream when aborted
 * @returns the unverified certificate in SSH wire format, or undefined if the server does not have one or the algorithm
 *   negotiation fails
 * @throws HandshakeDroppedError if the stream ends before the reply
 */
export function probeHostCertificate(
  stream: Duplex,
  algorithms: ssh2.Algorithms,
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  const client = new ssh2.Client();
  return new Promise<Buffer | undefined>((resolve, reject) => {
    const dropped = (): void =>
      reject(new HandshakeDroppedError("the host certificate could not be checked"));
    if (signal.aborted) return dropped();
    signal.addEventListener("abort", dropped, { once: true });
    client.on("close", dropped);
    // Ignore an algorithm mismatch here, because the real login that follows reports it in more detail.
    client.on("error", ({ level }: Ssh2Error) => (level === "handshake" ? resolve(undefined) : dropped()));
    client.connect({
      sock: stream,
      username: "probe",
      readyTimeout: 0,
      algorithms,
      hostVerifier: () => false,
    });
    preferCertificates(client);
    // `ssh2` rejects RSA certificates before it calls the verifier, so the reply is read from the stream.
    let received = Buffer.alloc(0);
    stream.prependListener("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      const certificate = findCertificate(received);
      if (certificate !== undefined) resolve(certificate);
      else if (received.length > maxHandshakeSize) dropped();
    });
  }).finally(() => stream.destroy());
}

type AlgorithmNameList = { readonly array: readonly string[] };
type Direction = Readonly<Record<string, AlgorithmNameList>>;

/** The fields of `ssh2`'s internal key exchange offer (KEXINIT) that are needed to build a modified copy. */
interface KexInitMessage {
  readonly lists: Readonly<
    Record<"kex" | "serverHostKey", AlgorithmNameList> & Record<"cs" | "sc", Direction>
  >;
  readonly constructor: new (lists: unknown) => KexInitMessage;
}

/**
 * Adds certificate algorithms to the client's internal key exchange offer, because the public `algorithms` option
 * rejects their names.
 */
function preferCertificates(client: ssh2.Client): void {
  const protocol = (client as unknown as { _protocol: { _offer: KexInitMessage } })._protocol;
  const { kex, serverHostKey, cs, sc } = protocol._offer.lists;
  const names = (direction: Direction) =>
    Object.fromEntries(Object.entries(direction).map(([kind, { array }]) => [kind, array]));
  protocol._offer = new protocol._offer.constructor({
    kex: kex.array,
    serverHostKey: [...serverHostKey.array.map((name) => name + certificateSuffix), ...serverHostKey.array],
    cs: names(cs),
    sc: names(sc),
  });
}

/**
 * Extracts the host certificate from the unencrypted packets that follow the server's SSH version line (RFC 4253, 4.2
 * and 6). Returns undefined if it has not arrived.
 */
function findCertificate(received: Buffer): Buffer | undefined {
  const version = /(?<=^|\n)SSH-[^\n]*\n/.exec(received.toString("latin1"));
  if (version === null) return undefined;
  for (let start = version.index + version[0].length; start + 4 <= received.length;) {
    const end = start + 4 + received.readUInt32BE(start);
    if (end > received.length) break;
    const payload = received.subarray(start + 5, end);
    if (payload.length > 5 && replyMessages.includes(payload[0]!)) {
      const key = payload.subarray(5, 5 + payload.readUInt32BE(1));
      if (key.includes(certificateSuffix)) return key;
    }
    start = end;
  }
  return undefined;
}
