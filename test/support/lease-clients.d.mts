export function goHolder(): string[] | undefined;
export function goInformer(): string | undefined;
export function javaHolder(): string[] | undefined;
