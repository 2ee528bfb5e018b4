/**
 * @module Fetches a server's host certificate on a separate connection. `ssh2` cannot log in with host certificates, so a
 * login never receives one and could not notice that its authority is revoked.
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
 * Starts a key exchange that prefers certificates, as OpenSSH does, and closes the stream when the server has replied.
 * No credentials are sent.
 *
 * @param signal closes the stream
 * @returns the unverified certificate in SSH wire format; undefined if the server has none, or shares no algorithm with us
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

/** The part of `ssh2`'s internal KEXINIT message that is needed to build another one. */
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

/** Searches the unencrypted packets that follow the version line (RFC 4253, 4.2 and 6). */
function findCertificate(received: Buffer): Buffer | undefined {
  const version = /(?<=^|\n)SSH-[^\n]*\n/.exec(received.toString("latin1"));
  if (version === null) return undefined;
  for (let start = version.index + version[0].length; start + 4 <= received.length; ) {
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
