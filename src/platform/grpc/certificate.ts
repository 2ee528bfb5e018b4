/**
 * @module Creates the self-signed certificate that each process uses for its connection to OpenTofu or a plug-in.
 *
 * Node generates the ECDSA P-256 key and the signature, but cannot build a certificate. `@peculiar/asn1-x509` builds
 * and encodes the X.509 version 3 structure (RFC 5280).
 */
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { AsnConvert, OctetString } from "@peculiar/asn1-schema";
import {
  AlgorithmIdentifier,
  AttributeTypeAndValue,
  AttributeValue,
  BasicConstraints,
  ExtendedKeyUsage,
  Extension,
  Extensions,
  GeneralName,
  id_ce_basicConstraints,
  id_ce_extKeyUsage,
  id_ce_keyUsage,
  id_ce_subjectAltName,
  id_kp_clientAuth,
  id_kp_serverAuth,
  KeyUsage,
  KeyUsageFlags,
  Name,
  RelativeDistinguishedName,
  Certificate as SignedCertificate,
  SubjectAlternativeName,
  SubjectPublicKeyInfo,
  TBSCertificate,
  Validity,
  Version,
} from "@peculiar/asn1-x509";

/** A certificate and its private key in PEM format, as Node's TLS functions expect them. */
export interface PemCertificate {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

export interface Certificate extends PemCertificate {
  readonly der: Buffer;
}

/** Object identifiers from RFC 5758, section 3.2, and RFC 5280, appendix A.1. */
const ecdsaWithSha256 = "1.2.840.10045.4.3.2";
const organizationName = "2.5.4.10";
const commonName = "2.5.4.3";

const day = 24 * 60 * 60 * 1000;

/**
 * Creates a self-signed certificate for `localhost`, the server name that go-plugin's client expects for every socket.
 * The certificate is its own CA and is valid for both servers and clients, as go-plugin requires.
 *
 * @param now the current time. The validity starts one day earlier, in case the clock is set back.
 */
export function selfSignedCertificate(now = new Date()): Certificate {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const tbsCertificate = toBeSigned(publicKey.export({ type: "spki", format: "der" }), now);
  const signature = sign("sha256", Buffer.from(AsnConvert.serialize(tbsCertificate)), privateKey);
  const signed = new SignedCertificate({
    tbsCertificate,
    signatureAlgorithm: tbsCertificate.signature,
    signatureValue: new Uint8Array(signature).buffer,
  });
  const der = Buffer.from(AsnConvert.serialize(signed));
  return {
    der,
    certificatePem: pem("CERTIFICATE", der),
    privateKeyPem: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

/** Builds the part of the certificate that is signed (RFC 5280, section 4.1). */
function toBeSigned(publicKey: Buffer, now: Date): TBSCertificate {
  const name = new Name([namePart(organizationName, "Conn3x"), namePart(commonName, "localhost")]);
  return new TBSCertificate({
    version: Version.v3,
    serialNumber: serialNumber(),
    signature: new AlgorithmIdentifier({ algorithm: ecdsaWithSha256 }),
    issuer: name,
    validity: new Validity({
      notBefore: new Date(now.getTime() - day),
      notAfter: new Date(now.getTime() + 365 * day),
    }),
    subject: name,
    subjectPublicKeyInfo: AsnConvert.parse(publicKey, SubjectPublicKeyInfo),
    extensions: extensions(),
  });
}

const namePart = (type: string, utf8String: string) =>
  new RelativeDistinguishedName([
    new AttributeTypeAndValue({ type, value: new AttributeValue({ utf8String }) }),
  ]);

/**
 * Returns a random 128-bit serial number. Its top two bits are fixed to 01, so that it is positive and has no leading
 * zero byte, as its DER encoding requires.
 */
function serialNumber(): ArrayBuffer {
  const serial = new Uint8Array(randomBytes(16));
  serial[0] = (serial[0]! & 0x3f) | 0x40;
  return serial.buffer;
}

function extensions(): Extensions {
  const { digitalSignature, keyEncipherment, keyAgreement, keyCertSign } = KeyUsageFlags;
  const keyUsage = new KeyUsage(digitalSignature | keyEncipherment | keyAgreement | keyCertSign);
  return new Extensions([
    extension(id_ce_keyUsage, keyUsage, true),
    extension(id_ce_extKeyUsage, new ExtendedKeyUsage([id_kp_serverAuth, id_kp_clientAuth])),
    extension(id_ce_basicConstraints, new BasicConstraints({ cA: true }), true),
    extension(id_ce_subjectAltName, new SubjectAlternativeName([new GeneralName({ dNSName: "localhost" })])),
  ]);
}

const extension = (extnID: string, value: object, critical = false) =>
  new Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });

function pem(label: string, der: Buffer): string {
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}
