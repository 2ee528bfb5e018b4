/** @module Declares the claims of `file`. */
import { hash } from "node:crypto";
import {
  type Claim,
  type ClaimsRequest,
  claimMetadata,
  claimPath,
  definiteValue,
  hasUnknown,
  type Planned,
  pathKey,
  propertyKey,
  requireOwnerAndGroup,
} from "../../framework/index.ts";
import { needDiskSpace } from "./content.ts";
import type { FileSettings } from "./schema.ts";

/** Returns the claims on a file, its content and its metadata. */
export const claimFile = ({ settings, localFiles }: ClaimsRequest<FileSettings>): readonly Claim[] => [
  ...claimPath(settings.path, { type: "file", followsLinks: settings.follow === true }),
  claimContent(settings),
  ...claimMetadata(settings.path, settings, "file"),
  ...requireOwnerAndGroup(settings),
  ...(localFiles ? needDiskSpace({ planned: settings, localFiles }) : []),
];

function claimContent(settings: Planned<FileSettings>): Claim {
  const { path, content, content_base64: base64, sha256 } = settings;
  const setting = (["content", "content_base64", "source"] as const).find((name) => settings[name] !== null);
  const claim = {
    key: propertyKey(pathKey(path), "content"),
    role: "delivers",
    setting: setting ?? "secret_content",
  } as const;
  // A source or a secret is not available, so an edit is assumed to change it if it would change an empty file.
  const edit = () =>
    typeof content === "string" ? Buffer.from(content) : Buffer.from(definiteValue(base64) ?? "", "base64");
  if (setting === undefined) return { ...claim, value: "secret", edit };
  const isKnown = !hasUnknown(settings[setting]);
  const value =
    definiteValue(sha256) ?? (isKnown && setting !== "source" ? hash("sha256", edit()) : undefined);
  return { ...claim, value, ...(isKnown && { edit }) };
}
