// Defines <netsplit-figure>; see docs/tasks/embedding.md. Each figure is a frame of the site that serves this script, so that
// site needs no CORS headers, and the embedding page runs no WebAssembly and no workers.
(() => {
  if (customElements.get("netsplit-figure")) return;
  const address = new URL("figure.html", document.currentScript.src);
  const ATTRIBUTES = "scenario link script caption from to show tables hide label values guided button option allow autoplay loop theme lang".split(" ");
  // A figure starts to load this far from the viewport.
  const LOAD_MARGIN = "300px";
  // Other figures wait this long at most for the first one, whose downloads they find in the browser's cache.
  const FIRST_LOAD_TIMEOUT_MS = 10000;
  let firstLoad;

  const style = new CSSStyleSheet();
  style.replaceSync(`
    :host { display: block; margin: 1em 0; }
    :host([hidden]) { display: none; }
    div { height: 520px; }
    iframe { display: block; width: 100%; height: 100%; border: 0; border-radius: 10px; }
  `);

  class NetsplitFigure extends HTMLElement {
    static observedAttributes = ATTRIBUTES;
    #box = document.createElement("div");
    #frame;
    #onLoaded;
    // The width at which the current height was reported.
    #width;
    #observer = new IntersectionObserver((entries) => entries.at(-1).isIntersecting && this.#load(), { rootMargin: LOAD_MARGIN });

    constructor() {
      super();
      const shadow = this.attachShadow({ mode: "open" });
      shadow.adoptedStyleSheets = [style];
      shadow.append(this.#box);
    }

    connectedCallback() {
      addEventListener("message", this.#onMessage);
      this.#observer.observe(this);
    }

    disconnectedCallback() {
      removeEventListener("message", this.#onMessage);
      this.#observer.disconnect();
      this.#box.replaceChildren();
    }

    attributeChangedCallback() {
      if (this.#frame?.isConnected) this.#observer.observe(this);
    }

    async #load() {
      this.#observer.disconnect();
      if (document.readyState === "loading") {
        // The script inside the element may not have been parsed yet.
        await new Promise((resolve) => addEventListener("DOMContentLoaded", resolve));
      }
      if (firstLoad) {
        await firstLoad;
      } else {
        firstLoad = new Promise((resolve) => setTimeout((this.#onLoaded = resolve), FIRST_LOAD_TIMEOUT_MS));
      }
      const frame = document.createElement("iframe");
      frame.name = "netsplit-figure";
      frame.title = this.getAttribute("caption") || `Netsplit ${this.getAttribute("scenario") ?? ""}`.trim();
      frame.src = `${address}#${this.#parameters()}`;
      this.#frame = frame;
      this.#width = undefined;
      this.#box.replaceChildren(frame);
    }

    #parameters() {
      const present = ATTRIBUTES.filter((name) => this.hasAttribute(name));
      const parameters = new URLSearchParams(present.map((name) => [name, this.getAttribute(name)]));
      const script = this.querySelector("script[type='text/plain']");
      if (script) parameters.set("script", script.textContent.trim().replace(/^[ \t]+/gm, ""));
      const language = this.closest("[lang]")?.lang;
      if (language) parameters.set("lang", language);
      return parameters;
    }

    #onMessage = ({ source, data }) => {
      if (!this.#frame || source !== this.#frame.contentWindow) return;
      if (data.isLoaded) this.#onLoaded?.();
      // At one width the figure only grows, so that the text below it does not jump back and forth.
      if (data.height > 0 && (this.#width !== this.offsetWidth || data.height > this.#box.offsetHeight)) {
        this.#width = this.offsetWidth;
        this.#box.style.height = `${data.height}px`;
      }
    };
  }

  customElements.define("netsplit-figure", NetsplitFigure);
})();
