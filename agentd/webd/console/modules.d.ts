// SPDX-License-Identifier: Apache-2.0
// What the console uses of the modules that bundle.py provides.

declare module "routes" {
  const routes: Record<import("./api/routes").Operation, import("./api/routes").Route>;
  export default routes;
}

declare module "novnc" {
  export default class RFB extends EventTarget {
    constructor(target: HTMLElement, url: string);
    scaleViewport: boolean;
    background: string;
    disconnect(): void;
    focus(): void;
    sendCtrlAltDel(): void;
    sendKey(keysym: number, code: string | null, down?: boolean): void;
  }
}

declare module "xterm" {
  export class Terminal {
    constructor(options: Record<string, unknown>);
    /** Debian 12's xterm 3 has `on`, and Debian 13's xterm 5 has `onData`. */
    on?(name: "data", listener: (data: string) => void): void;
    onData?(listener: (data: string) => void): void;
    open(parent: HTMLElement): void;
    write(text: string): void;
    focus(): void;
    dispose(): void;
  }
}

declare module "*.css";
declare module "xterm-style";
