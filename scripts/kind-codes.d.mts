import type { CodeUse, ParsedSource } from "./diagnostic-codes.mjs";

export interface KindCodes {
  /** The codes by kind, such as `line`, or by data source, such as `data.file`. */
  readonly byKind: ReadonlyMap<string, readonly string[]>;
  readonly common: readonly string[];
}

export function findKindCodes(allSources: readonly ParsedSource[], allUses: readonly CodeUse[]): KindCodes;
export function findCases(text: string): readonly { readonly kind: string; readonly code: string }[];
