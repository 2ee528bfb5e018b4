/** @module Finds the certificate that limits the use of a setting's value or of a file on the controller. */

import { type Certificate, findLimitingCertificate, listCertificates } from "../../platform/certificates.ts";
import { memoizeByString } from "../../values/memoize.ts";

const header = "-----BEGIN CERTIFICATE-----";

/** Many hosts receive the same bundle, which takes milliseconds to parse. */
const listCached = memoizeByString(100, listCertificates);

export function findCertificate(content: string | Buffer): Certificate | undefined {
  if (!content.includes(header)) return undefined;
  return findLimitingCertificate(listCached(content.toString("latin1")));
}
