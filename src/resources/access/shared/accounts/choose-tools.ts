/**
 * @module Which tools change a host's accounts.
 */

import type { Database } from "../../../framework/accounts/database.ts";
import { accountFiles } from "./account-files.ts";
import { shadowUtils } from "./shadow-utils.ts";
import type { AccountTools } from "./tools.ts";

export const toolsFor = ({ hasShadowUtils }: Database): AccountTools =>
  hasShadowUtils ? shadowUtils : accountFiles;
