import { isLiveRead } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";

/** Checks whether a resource type, such as `conn3x_stat`, only reads its host (rule L1). */
export const isLiveReadType = (type: string): boolean => isLiveRead(kinds.get(type));
