/** @module Masks the IDs of the copies that hosts keep, because they contain a time and random characters. */
import { copyIdFormat } from "../../src/host/shell/copies/copy-store.ts";

/** Matches every ID in a text. It is the format of an ID without its anchors. */
export const copyIds = new RegExp(copyIdFormat.source.slice(1, -1), "g");
