// Starts the page, or reports why it cannot. This script's own element carries the file names that trunk chose.
const names = document.getElementById("start").dataset;
const at = (name) => new URL(name, document.baseURI);

// A link to the course or to a challenge's solution may have the site's own address.
if (/^#(learn(=|$)|challenge=)/.test(location.hash)) location.replace(`learn.html${location.hash}`);

try {
  // The first picture shows the opening scenario, which the two-run view, the manual and a live cluster do not have.
  const query = new URLSearchParams(location.search);
  if (/^#both(=|$)/.test(location.hash) || query.has("manual") || query.has("live")) {
    document.getElementById("first-picture").remove();
  }
  const { default: init } = await import(at(names.js));
  await init({ module_or_path: at(names.wasm) });
} catch (error) {
  console.error(error);
  const notice = document.getElementById("loading");
  if (notice) {
    notice.setAttribute("role", "alert");
    notice.textContent =
      "Netsplit could not start. It needs a browser with WebAssembly, and the files of this site unchanged. " + error;
  }
}
