/** @module Finds the certificate that limits the use of a setting's value or of a file on the controller. */

import {
  type Certificate,
  findLimitingCertificate,
  listCertificates,
  parseCertificates,
} from "../../platform/certificates.ts";
import { memoizeByString } from "../../values/memoize.ts";

const header = "-----BEGIN CERTIFICATE-----";

/** Many hosts receive the same bundle, which takes milliseconds to parse. */
const listCached = memoizeByString(100, listCertificates);

export function findCertificate(content: string | Buffer): Certificate | undefined {
  if (content.includes(header)) return findLimitingCertificate(listCached(content.toString("latin1")));
  return typeof content !== "string" && mayBeDer(content) ? parseCertificates([content])[0] : undefined;
}

/** A certificate begins with the tag of a sequence, and a length in one or two further bytes (X.690, section 8.1.3.5). */
const mayBeDer = (bytes: Buffer): boolean => bytes[0] === 0x30 && (bytes[1] === 0x81 || bytes[1] === 0x82);
