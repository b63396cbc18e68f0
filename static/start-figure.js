// Starts the binary for figures, exports and the course. The shared styles, and the names of the workers, which change
// with each build, are taken from index.html; that keeps the addresses of these pages stable.
const at = (name) => new URL(name, import.meta.url);
const figure = document.getElementById("figure");

// embed.js gives its frames this name, and sizes them to the reported height.
if (figure && window.name === "netsplit-figure") {
  figure.classList.add("natural-height");
  const report = () => figure.firstElementChild?.id !== "loading" && parent.postMessage({ height: figure.offsetHeight }, "*");
  new ResizeObserver(report).observe(figure);
  // Reports once the run has loaded, so that the next figure finds the downloads in the browser's cache.
  new MutationObserver((_, observer) => {
    if (!figure.querySelector(".hit-targets, [role=alert]")) return;
    observer.disconnect();
    parent.postMessage({ isLoaded: true }, "*");
  }).observe(figure, { childList: true, subtree: true });
}
if (figure) addEventListener("hashchange", () => location.reload());

try {
  const response = await fetch(at("index.html"));
  const index = new DOMParser().parseFromString(await response.text(), "text/html");
  const site = index.getElementById("site");
  document.body.append(site);
  document.querySelector("link[rel=stylesheet]").before(...index.querySelectorAll("head > style"));
  const folder = site.dataset.published ?? ".";
  // Download the wasm file while the script loads.
  const program = fetch(at(`${folder}/figure_bg.wasm`));
  const { default: init } = await import(at(`${folder}/figure.js`));
  await init({ module_or_path: program });
} catch (error) {
  console.error(error);
  const notice = document.getElementById("loading");
  notice?.setAttribute("role", "alert");
  notice?.replaceChildren(`Netsplit could not start. It needs a browser with WebAssembly, and the files of this site unchanged. ${error}`);
}
