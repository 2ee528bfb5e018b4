/** @module Warns in the plan about a certificate that expires soon, whichever kind and setting delivers it. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { type Certificate, expiresSoon, findLimitingCertificate } from "../../platform/certificates.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalTree } from "../../resources/framework/local-tree.ts";
import {
  declaresAbsence,
  decodeSetting,
  listInputSettings,
} from "../../resources/framework/secrets/step-secrets.ts";
import { warningAt } from "../../resources/framework/setting-diagnostics.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";
import type { PlanRequest } from "../provider.ts";
import { findCertificate } from "../read/find-certificate.ts";

/** In a source directory, a certificate that expired longer ago is test data or an archived version. */
const maxDirectoryAgeMilliseconds = 30 * 24 * 60 * 60 * 1000;

/**
 * Returns a warning for each setting whose value, file or directory has a certificate that expires soon. An unchanged step
 * is checked too. The warnings name no subject, because a provider cannot always tell that a value is sensitive.
 */
export function checkCertificates(
  kind: Kind,
  { config, isFinal }: PlanRequest,
  files?: LocalFiles,
  tree?: LocalTree,
): readonly Diagnostic[] {
  const fields = getFields(config);
  if (kind.role !== "step" || fields === undefined || isFinal) return [];
  if (isSkippedByCondition(fields) || declaresAbsence(fields)) return [];
  const warnings = listInputSettings(kind).flatMap((setting) => {
    const value = fields.get(setting);
    if (value === undefined || value.data === null) return [];
    const { internal, localFile } = kind.settings[setting]!;
    if (internal) return [];
    if (!localFile) return warnAbout(findInValue(setting, value), setting, `"${setting}"`);
    const file = files?.get(String(value.data));
    return file?.state === "file" ? warnAbout(file.certificate, setting, `the file in "${setting}"`) : [];
  });
  if (tree === undefined || "problem" in tree) return warnings;
  const [setting] = listFlaggedSettings(kind, "localDirectory");
  return [...warnings, ...checkDirectory(setting!, tree.certificates ?? new Map())];
}

const findInValue = (setting: string, value: Value): Certificate | undefined =>
  findLimitingCertificate(
    collectStrings(value).flatMap((text) => findCertificate(decodeSetting(setting, text)) ?? []),
  );

/** Judges the files together, because a directory with one authority in each file is a bundle too. */
function checkDirectory(setting: string, files: ReadonlyMap<string, Certificate>): readonly Diagnostic[] {
  const oldest = Date.now() - maxDirectoryAgeMilliseconds;
  const current = [...files].filter(([, { expires }]) => expires.getTime() > oldest);
  const limiting = findLimitingCertificate(current.map(([, certificate]) => certificate));
  const [name] = current.find(([, certificate]) => certificate === limiting) ?? [];
  return warnAbout(limiting, setting, `the file ${name} of "${setting}"`);
}

function warnAbout(certificate: Certificate | undefined, setting: string, place: string): Diagnostic[] {
  if (certificate === undefined) return [];
  const now = new Date();
  if (!expiresSoon(certificate, now)) return [];
  const verb = certificate.expires < now ? "expired" : "expires";
  const day = certificate.expires.toISOString().slice(0, 10);
  const noun = certificate.role === "issuer" ? "An issuer's certificate" : "The certificate";
  const detail = `${noun} in ${place} ${verb} on ${day} (UTC). Replace it with a renewed certificate.`;
  return [warningAt(setting, "certificate-expiring", "Expiring certificate", detail)];
}
