"""Post the newest diagnosis to a chat: webhook.py URL records/2*/diagnosis.json. For Teams, add "teams" at the end."""

import json
import sys
import urllib.request
from pathlib import Path

url, *arguments = sys.argv[1:]
teams, path = "teams" in arguments, max(set(arguments) - {"teams"})
diagnosis = json.loads(Path(path).read_text("utf-8"))
causes = [f"{cause['number']}. {cause['title']}\nFix: {cause['remedy']}" for cause in diagnosis["causes"]]
gaps = [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]
messages = [f"Unexplained: {message['title']}" for message in diagnosis["unexplained"]]
verdict = "; ".join(filter(None, (diagnosis["verdict"]["outcome"], diagnosis["verdict"]["scope"])))
text = "\n\n".join([f"MidoNet: {verdict}", *causes[:5], *gaps[:3], *messages[:3]])
text = text.translate(str.maketrans("<>[]", "()()")).replace("@", "@\u2060")  # host output must not create links or mentions
card = {"type": "AdaptiveCard", "version": "1.4", "body": [{"type": "TextBlock", "wrap": True, "text": text}]}
message = {"type": "message", "attachments": [{"contentType": "application/vnd.microsoft.card.adaptive", "content": card}]}
body = json.dumps(message if teams else {"text": text}).encode()
urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}), timeout=10)
