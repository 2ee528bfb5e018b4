export function insertEmptySpreads(source: string, value?: string): string;
