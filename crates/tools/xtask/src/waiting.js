// Keeps the waiting page's status current, and loads Lightcone when it is ready.

const POLL_MS = 1000;

/** @param {string} html */
function show(html) {
  const status = document.getElementById("status");
  // Replacing equal content would clear the selection of a reader who copies an error.
  if (status && status.innerHTML !== html) status.innerHTML = html;
}

async function poll() {
  try {
    const response = await fetch(location.href, { cache: "no-store" });
    if (response.status !== 503) return location.reload();

    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    show(page.getElementById("status")?.innerHTML ?? "");
  } catch {
    show("<p>The server has stopped. Look in its terminal, and run <code>cargo xtask serve</code> again.</p>");
  }
  setTimeout(poll, POLL_MS);
}

setTimeout(poll, POLL_MS);
