/**
 * @module Finds the public key in a certificate (RFC 5280, section 4.1) or a signing request (RFC 2986, section 4.1). Searching for
 * the key's bytes is not enough, because anyone can put another party's public key into an extension.
 */

const sequenceTag = 0x30;

interface DerSequence {
  /** The complete DER element, including its tag and length. */
  readonly encoded: Buffer;
  readonly content: Buffer;
}

/** Parses consecutive DER elements and returns the ASN.1 SEQUENCEs among them. Parsing stops at an invalid length. */
function listSequences(der: Buffer): readonly DerSequence[] {
  const sequences: DerSequence[] = [];
  for (let rest = der; rest.length >= 2;) {
    const isLong = rest[1]! >= 0x80;
    const start = isLong ? 2 + (rest[1]! & 0x7f) : 2;
    if (isLong && (start === 2 || start > Math.min(6, rest.length))) break;
    const end = start + (isLong ? rest.readUIntBE(2, start - 2) : rest[1]!);
    if (rest[0] === sequenceTag)
      sequences.push({ encoded: rest.subarray(0, end), content: rest.subarray(start, end) });
    rest = rest.subarray(end);
  }
  return sequences;
}

/**
 * Extracts the DER-encoded SubjectPublicKeyInfo from a certificate or signing request. Returns undefined if the input
 * is corrupt.
 */
export function extractSubjectPublicKey(der: Buffer, type: "certificate" | "request"): Buffer | undefined {
  const firstContent = (bytes: Buffer) => listSequences(bytes)[0]?.content ?? Buffer.alloc(0);
  // The public key comes right after the subject. In a certificate, the subject is preceded by the signature algorithm,
  // the issuer and the validity period.
  return listSequences(firstContent(firstContent(der)))[type === "request" ? 1 : 4]?.encoded;
}
